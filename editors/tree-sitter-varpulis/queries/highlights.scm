; No two patterns name the same node, since editors differ in which of them wins.

(type_name) @type
(comment) @comment

[(string) (formatted_string)] @string
(escape_sequence) @string.escape
(interpolation) @none @embedded
[(integer) (duration) (placeholder) (float)] @constant.numeric @number
(timestamp) @string.special
(boolean) @boolean
(null) @constant.builtin

["stream" "table" "event" "type" "fn" "let" "var" "const" "connector" "context" "pattern" "config"] @keyword
["import" "from"] @keyword.import
["if" "elif" "else" "then"] @keyword.conditional
["for" "while" (break_statement) (continue_statement)] @keyword.repeat
"return" @keyword.return
["emit" "extends" "as" "where" "on" "asc" "desc" "within" "partition" "by" "all" "SEQ" "@time"] @keyword
["merge" "join" "left_join" "right_join" "full_join" "asof_join" "sequence" "timer" "file"] @function.builtin
["and" "or" "xor" "not" "in" "is" "AND" "OR" "NOT"] @keyword.operator

["=" ":=" "==" "!=" "<" "<=" ">" ">=" "+" "-" "*" "/" "%" "**" "|" "^" "&" "~" "<<" ">>" ".." "..=" "->" "=>" "?"] @operator
["(" ")" "[" "]" "{" "}"] @punctuation.bracket
["," ":" "." "?."] @punctuation.delimiter

(event_declaration name: (identifier) @type.definition)
(event_declaration extends: (identifier) @type)
(type_declaration name: (identifier) @type.definition)
(stream_declaration name: (identifier) @type.definition)
(table_declaration name: (identifier) @type.definition)
(pattern_declaration name: (identifier) @type.definition)
(context_declaration name: (identifier) @type.definition)
(config_declaration name: (identifier) @type.definition)
(connector_declaration name: (identifier) @module type: (identifier) @type.builtin)
(function_declaration name: (identifier) @function)
(import_function name: (identifier) @function)

(step type: (identifier) @type)
(step alias: (identifier) @variable)
(source_item type: (identifier) @type)
(emit_statement type: (identifier) @type)
(operator name: (identifier) @function.method)
(operator type: (identifier) @type)

(call_expression function: (identifier) @function.call)
(call_expression function: (member_expression name: (identifier) @function.method.call))
(member_expression name: (identifier) @property)
(field name: (identifier) @property)
(parameter name: (identifier) @variable.parameter)
(lambda parameter: (identifier) @variable.parameter)
(argument name: (identifier) @variable.parameter)
(setting name: (identifier) @property)
(map_entry key: (identifier) @property)
