[
  (stream_declaration) (table_declaration) (event_declaration) (type_declaration) (function_declaration) (pattern_declaration) (connector_declaration) (config_declaration) (loop)
  (if_statement) (elif_clause) (else_clause) (for_statement) (while_statement) (arguments) (map) (array) (lambda)
] @fold
