// VPL for tree-sitter. No word of the language is reserved: which words are keywords, and which brackets, dots and arrows belong to what, depends on
// the tokens behind them. src/scanner.c looks there, by the rules of src/vpl, and hands over a token of its own for each meaning; so this grammar has no
// conflicts. What it takes beyond the language (a second comparison in a row, `->` in any expression) is left to `varpulis lsp` to report.

/// <reference types="tree-sitter-cli/dsl" />
// @ts-check

// Of operators, loosest first.
const power = {
  conditional: 0, range: 1, or: 2, and: 3, xor: 4, not: 5, compare: 6, follow: 7, bit_or: 8, bit_xor: 9, bit_and: 10, shift: 11, add: 12, multiply: 13, power: 14,
  unary: 15, postfix: 16,
};

const comma_separated = (item) => optional(seq(item, repeat(seq(',', item)), optional(',')));

// Words that are keywords where the scanner says so: `_word_stream` is seen as "stream".
const words = [
  'stream', 'table', 'event', 'type', 'fn', 'let', 'var', 'const', 'connector', 'context', 'pattern', 'config', 'import', 'for', 'if', 'elif', 'else', 'while', 'return', 'break',
  'continue', 'emit', 'extends', 'from', 'as', 'where', 'on', 'asc', 'desc', 'within', 'partition', 'by', 'all', 'not', 'and', 'or', 'xor', 'in', 'is', 'then', 'true', 'false',
  'null', 'SEQ', 'AND', 'OR', 'NOT', 'merge', 'join', 'left_join', 'right_join', 'full_join', 'asof_join', 'sequence', 'timer', 'file', 'Stream',
];
const word = ($, text) => alias($['_word_' + text], text);

module.exports = grammar({
  name: 'varpulis',

  extras: ($) => [/[\s\ufeff]/, $.comment, $._go_on],

  externals: ($) => [
    $._indent, $._dedent, $._loop_indent, $._loop_dedent, $._end, $._go_on,
    $._name, $._label, $._placeholder,
    $._call_bracket, $._index_bracket, $._lambda_bracket, $._lambda_brace,
    $._member_dot, $._operator_dot, $._step_dot, $._sequence_dot, $._from_dot, $._link_arrow,
    $._return_nothing, $._not_in, $._step_not, $._group_not, $._step_within, $._join_stream, $._emit_as, $._import_fn,
    ...words.map((text) => $['_word_' + text]),
    $._error_sentinel,
  ],

  supertypes: ($) => [$._expression, $._type],

  rules: {
    source_file: ($) => repeat(seq($._top_statement, $._end)),

    _top_statement: ($) => choice($._declaration, $.table_declaration, $.loop, $.assignment, alias($._top_call, $.expression_statement)),
    _top_call: ($) => $.call_expression,

    identifier: ($) => $._name,
    _labelled_name: ($) => alias($._label, $.identifier),

    comment: () => token(choice(/#[^\n]*/, /\/\/[^\n]*/, /\/\*[^*]*\*+([^/*][^*]*\*+)*\//)),

    // ---- declarations

    _declaration: ($) =>
      choice($.stream_declaration, $.event_declaration, $.type_declaration, $.function_declaration, $.variable_declaration, $.connector_declaration, $.context_declaration,
        $.pattern_declaration, $.config_declaration, $.import_statement, $.import_function),

    context_declaration: ($) => seq(word($, 'context'), field('name', $.identifier), optional(field('arguments', alias($._call_arguments, $.arguments)))),

    connector_declaration: ($) => seq(word($, 'connector'), field('name', $.identifier), '=', field('type', $.identifier), field('parameters', $.arguments)),

    config_declaration: ($) =>
      seq(word($, 'config'), choice(seq(':', $._indent, repeat($._setting), $._dedent), seq(field('name', $.identifier), '{', repeat($._setting), '}'))),
    _setting: ($) => seq($.setting, optional(',')),
    setting: ($) => seq(field('name', $._labelled_name), ':', field('value', $._expression)),

    import_statement: ($) => seq(word($, 'import'), field('path', $.string), optional(seq(word($, 'as'), field('alias', $.identifier)))),
    import_function: ($) =>
      seq(word($, 'import'), alias($._import_fn, 'fn'), field('name', $.identifier), field('parameters', $.parameters), optional($._result), word($, 'from'), field('path', $.string)),

    event_declaration: ($) =>
      seq(word($, 'event'), field('name', $.identifier), optional(seq(word($, 'extends'), field('extends', $.identifier))), optional($.time_note),
        choice(seq('{', repeat(seq($.field, optional(','))), '}'), $._fields)),
    time_note: ($) => seq('@time', field('arguments', $.arguments)),
    _fields: ($) => seq(':', choice(seq($._indent, repeat1(seq($.field, optional(','))), $._dedent), repeat1(seq($.field, optional(','))))),
    field: ($) => seq(field('name', $._labelled_name), ':', field('type', $._type)),

    type_declaration: ($) => seq(word($, 'type'), field('name', $.identifier), choice(seq('=', field('type', $._type)), $._fields)),

    variable_declaration: ($) =>
      seq(choice(word($, 'let'), word($, 'var'), word($, 'const')), field('name', $.identifier), optional(seq(':', field('type', $._type))), '=', field('value', $._expression)),

    function_declaration: ($) => seq(word($, 'fn'), field('name', $.identifier), field('parameters', $.parameters), optional($._result), field('body', $._body)),
    parameters: ($) => seq('(', comma_separated(alias($.field, $.parameter)), ')'),
    _result: ($) => seq('->', field('result', $._type)),

    // At the beginning of a line, with literal bounds: its declarations are repeated, `{name}` stands for the value.
    loop: ($) =>
      seq(word($, 'for'), field('variable', $.identifier), word($, 'in'), field('range', $.range), ':', $._loop_indent, field('body', alias($._loop_body, $.block))),
    _loop_body: ($) => seq(repeat1(seq($._top_statement, $._end)), $._loop_dedent),
    range: ($) => seq($._bound, choice('..', '..='), $._bound),
    _bound: ($) => seq(optional('-'), $.integer),

    // ---- types

    _type: ($) => choice($.type_name, $.array_type, $.map_type, $.tuple_type, $.stream_type, $.optional_type),
    type_name: ($) => $._name,
    array_type: ($) => seq('[', $._type, ']'),
    map_type: ($) => seq('{', field('key', $._type), ':', field('value', $._type), '}'),
    tuple_type: ($) => seq('(', comma_separated($._type), ')'),
    stream_type: ($) => seq(word($, 'Stream'), '<', $._type, '>'),
    optional_type: ($) => seq($._type, '?'),

    // ---- streams

    stream_declaration: ($) =>
      seq(word($, 'stream'), field('name', $.identifier), optional(seq(':', field('type', $._type))), '=', field('source', $._source), repeat($._link)),

    table_declaration: ($) =>
      seq(word($, 'table'), field('name', $.identifier), '=', field('source', choice($._source, $.file_source)), repeat($._link)),
    file_source: ($) => seq(word($, 'file'), field('arguments', $.arguments)),

    _source: ($) => choice($.step, $.composite_source, $.sequence_source, $.timer_source),
    _link: ($) => choice($.operator, seq(alias($._link_arrow, '->'), choice($.step, $.pattern_group))),

    operator: ($) =>
      seq(alias($._operator_dot, '.'), choice(field('name', $.identifier), seq(field('name', alias($._emit_as, $.identifier)), word($, 'as'), field('type', $.identifier))),
        optional(field('arguments', $.arguments))),  // not yet, while somebody types

    composite_source: ($) =>
      seq(field('kind', choice(...['merge', 'join', 'left_join', 'right_join', 'full_join', 'asof_join'].map((text) => word($, text)))), '(', comma_separated($.source_item), ')'),
    source_item: ($) =>
      seq(optional(seq(alias($._join_stream, 'stream'), field('alias', $.identifier), '=')), field('type', $.identifier), repeat($.operator),
        optional(seq(word($, 'on'), field('on', $._expression)))),
    timer_source: ($) => seq(word($, 'timer'), field('arguments', $.arguments)),
    sequence_source: ($) => seq(word($, 'sequence'), '(', comma_separated(alias($._named_step, $.step)), ')'),
    _named_step: ($) => seq(field('alias', $._labelled_name), ':', $._step_head, repeat($._step_part)),

    // ---- steps and patterns

    step: ($) => seq($._step_head, repeat($._step_part)),
    _step_head: ($) => seq(repeat(choice(word($, 'all'), alias($._step_not, 'NOT'))), field('type', $.identifier), optional(alias($._from, $.operator)), optional($.repetition)),
    _from: ($) => seq(alias($._from_dot, '.'), field('name', $.identifier), field('arguments', $.arguments)),
    repetition: ($) => choice('+', '*', '?', seq('{', optional($.integer), optional(seq(',', optional($.integer))), '}')),
    _step_part: ($) =>
      choice(
        alias($._step_suffix, $.operator),
        seq(word($, 'where'), field('filter', $._expression)),
        seq(word($, 'as'), field('alias', $.identifier)),
        seq(alias($._step_within, 'within'), field('within', $._expression)),
      ),
    _step_suffix: ($) => seq(alias(choice($._step_dot, $._sequence_dot), '.'), field('name', $.identifier), field('arguments', $.arguments)),

    pattern_declaration: ($) => seq(word($, 'pattern'), field('name', $.identifier), '=', field('pattern', $._pattern), repeat($._pattern_clause)),
    _pattern_clause: ($) =>
      choice(seq(word($, 'within'), field('within', $._expression)), seq(word($, 'partition'), word($, 'by'), field('partition_by', $._expression))),

    _pattern: ($) => choice($._pattern_operand, $.pattern_or),
    pattern_or: ($) => seq($._pattern_operand, repeat1(seq(word($, 'OR'), $._pattern_operand))),
    _pattern_operand: ($) => choice($._pattern_part, $.pattern_and),
    pattern_and: ($) => seq($._pattern_part, repeat1(seq(word($, 'AND'), $._pattern_part))),
    _pattern_part: ($) => choice($._pattern_item, $.pattern_arrows),
    pattern_arrows: ($) => seq($._pattern_item, repeat1(seq(alias($._link_arrow, '->'), $._pattern_item))),
    _pattern_item: ($) => choice($.step, $.pattern_not, $.pattern_sequence, $.pattern_group),
    pattern_not: ($) => seq(alias($._group_not, 'NOT'), choice($.pattern_sequence, $.pattern_group)),
    pattern_sequence: ($) => seq(word($, 'SEQ'), $._patterns),
    pattern_group: ($) => $._patterns,
    _patterns: ($) => seq('(', comma_separated($._pattern), ')'),

    // ---- statements of functions

    _body: ($) => seq(':', $._indent, $.block),
    block: ($) => seq(repeat1(seq($._statement, $._end)), $._dedent),
    _statement: ($) =>
      choice($._declaration, $.if_statement, $.for_statement, $.while_statement, $.return_statement, $.break_statement, $.continue_statement, $.emit_statement, $.assignment,
        $.expression_statement),

    if_statement: ($) =>
      seq(word($, 'if'), field('condition', $._expression), field('then', $._body), repeat($.elif_clause), optional($.else_clause)),
    elif_clause: ($) => seq(word($, 'elif'), field('condition', $._expression), field('then', $._body)),
    else_clause: ($) => seq(word($, 'else'), field('body', $._body)),
    for_statement: ($) => seq(word($, 'for'), field('variable', $.identifier), word($, 'in'), field('iterable', $._expression), field('body', $._body)),
    while_statement: ($) => seq(word($, 'while'), field('condition', $._expression), field('body', $._body)),
    return_statement: ($) => choice(seq(word($, 'return'), field('value', $._expression)), alias($._return_nothing, 'return')),
    break_statement: ($) => word($, 'break'),
    continue_statement: ($) => word($, 'continue'),
    emit_statement: ($) => seq(word($, 'emit'), field('type', $.identifier), field('arguments', $.arguments)),
    assignment: ($) => seq(field('name', $.identifier), ':=', field('value', $._expression)),
    expression_statement: ($) => $._expression,

    // ---- arguments

    arguments: ($) => seq('(', comma_separated($.argument), ')'),
    _call_arguments: ($) => seq(alias($._call_bracket, '('), comma_separated($.argument), ')'),
    argument: ($) =>
      choice(
        seq(field('name', $._labelled_name), ':', repeat1($.operator)),
        seq(optional(seq(field('name', $._labelled_name), ':')), field('value', $._expression), 
          repeat(choice(seq(word($, 'where'), field('filter', $._expression)), word($, 'asc'), word($, 'desc')))),
      ),

    // ---- expressions

    _expression: ($) =>
      choice($.identifier, $.placeholder, $.integer, $.float, $.duration, $.timestamp, $.string, $.formatted_string, $.boolean, $.null, $.array, $.map, $.parenthesized_expression,
        $.unary_expression, $.binary_expression, $.null_test, $.conditional_expression, $.member_expression, $.index_expression, $.slice_expression, $.call_expression, $.lambda),

    placeholder: ($) => $._placeholder,
    integer: () => /[0-9]+/,
    float: () => /[0-9]+\.[0-9]+([eE][+-]?[0-9]+)?/,
    duration: () => /[0-9]+(ns|us|ms|s|mo|m|h|d|w|y)/,
    timestamp: () => /@[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})?)?/,
    boolean: ($) => choice(word($, 'true'), word($, 'false')),
    null: ($) => word($, 'null'),

    string: ($) => choice(seq('"', repeat(choice($._text, $.escape_sequence)), token.immediate('"')), $._raw_string),
    _raw_string: () => /r"[^"\n]*"/,
    _text: () => token.immediate(prec(1, /[^"\\]+/)),
    escape_sequence: () => token.immediate(prec(1, /\\(.|\n)/)),

    formatted_string: ($) => seq('f"', repeat(choice($._formatted_text, $.escape_sequence, $.interpolation)), token.immediate('"')),
    _formatted_text: () => token.immediate(prec(1, /([^"\\{}\n]|\{\{|\}\})+/)),
    interpolation: ($) => seq(token.immediate('{'), $._expression, '}'),

    array: ($) => seq('[', comma_separated($._expression), ']'),
    map: ($) => seq('{', comma_separated($.map_entry), '}'),
    map_entry: ($) => seq(field('key', choice($._labelled_name, $.string)), ':', field('value', $._expression)),
    parenthesized_expression: ($) => seq('(', $._expression, ')'),

    unary_expression: ($) =>
      choice(prec(power.unary, seq(field('operator', choice('-', '~')), field('operand', $._expression))), prec.right(power.not, seq(field('operator', word($, 'not')), field('operand', $._expression)))),

    binary_expression: ($) => {
      const of = (level, ...operators) =>
        prec.left(level, seq(field('left', $._expression), field('operator', operators.length === 1 ? operators[0] : choice(...operators)), field('right', $._expression)));
      return choice(
        of(power.range, '..', '..='),
        of(power.or, word($, 'or')),
        of(power.and, word($, 'and')),
        of(power.xor, word($, 'xor')),
        of(power.compare, '==', '!=', '<', '<=', '>', '>=', word($, 'in'), $.not_in),
        of(power.follow, '->'),
        of(power.bit_or, '|'),
        of(power.bit_xor, '^'),
        of(power.bit_and, '&'),
        of(power.shift, '<<', '>>'),
        of(power.add, '+', '-'),
        of(power.multiply, '*', '/', '%'),
        prec.right(power.power, seq(field('left', $._expression), field('operator', '**'), field('right', $._expression))),
      );
    },
    not_in: ($) => seq(alias($._not_in, 'not'), word($, 'in')),
    null_test: ($) => prec.left(power.compare, seq(field('operand', $._expression), word($, 'is'), optional(word($, 'not')), word($, 'null'))),

    conditional_expression: ($) =>
      prec.right(power.conditional, seq(word($, 'if'), field('condition', $._expression), word($, 'then'), field('then', $._expression), word($, 'else'), field('else', $._expression))),

    member_expression: ($) => prec(power.postfix, seq(field('object', $._expression), choice(alias($._member_dot, '.'), '?.'), field('name', $.identifier))),
    index_expression: ($) => prec(power.postfix, seq(field('object', $._expression), alias($._index_bracket, '['), field('index', $._expression), ']')),
    slice_expression: ($) =>
      prec(power.postfix, seq(field('object', $._expression), alias($._index_bracket, '['), optional(field('begin', $._expression)), ':', optional(field('end', $._expression)), ']')),
    call_expression: ($) =>
      prec(power.postfix,
        seq(field('function', choice($.identifier, $.member_expression, $.call_expression, $.index_expression, $.parenthesized_expression)),
          field('arguments', alias($._call_arguments, $.arguments)))),

    lambda: ($) =>
      prec.right(power.conditional,
        seq(choice(field('parameter', $.identifier), seq(alias($._lambda_bracket, '('), repeat(seq(field('parameter', $.identifier), optional(','))), ')')), '=>',
          field('body', choice($._expression, alias($._lambda_block, $.block))))),
    _lambda_block: ($) => seq(alias($._lambda_brace, '{'), repeat1(seq($._statement, $._end)), '}'),
  },
});
