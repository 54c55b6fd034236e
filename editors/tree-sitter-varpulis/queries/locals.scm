[(function_declaration) (lambda) (block) (stream_declaration) (table_declaration) (pattern_declaration)] @local.scope

(stream_declaration name: (identifier) @local.definition.type)
(table_declaration name: (identifier) @local.definition.type)
(event_declaration name: (identifier) @local.definition.type)
(type_declaration name: (identifier) @local.definition.type)
(pattern_declaration name: (identifier) @local.definition.type)
(function_declaration name: (identifier) @local.definition.function)
(connector_declaration name: (identifier) @local.definition.namespace)
(context_declaration name: (identifier) @local.definition.namespace)
(variable_declaration name: (identifier) @local.definition.var)
(parameter name: (identifier) @local.definition.parameter)
(lambda parameter: (identifier) @local.definition.parameter)
(for_statement variable: (identifier) @local.definition.var)
(step alias: (identifier) @local.definition.var)
(source_item alias: (identifier) @local.definition.var)

(identifier) @local.reference
