; For Neovim (indent.*) and Helix (indent, outdent).
[
  (event_declaration) (type_declaration) (function_declaration) (stream_declaration) (table_declaration) (pattern_declaration) (config_declaration) (loop)
  (if_statement) (elif_clause) (else_clause) (for_statement) (while_statement) (arguments) (parameters) (map) (array)
] @indent.begin @indent

[(elif_clause) (else_clause) ")" "]" "}"] @indent.branch
[")" "]" "}"] @outdent
[(comment) (string)] @indent.auto
