// The grammar of Lua 5.4 (reference manual, section 9), as far as the rewriting looks at it.
//
// Lua itself has accepted a text before it comes here. So this grammar may take more than Lua does,
// and knows only what a node of the tree is needed for: names and where they are declared,
// conditions, comparisons. The precedence of arithmetic does not matter and is left out.
//
// Rejected: a search for operators in the text (strings, comments and nested functions defeat it);
// a grammar by hand, where PEGTL has one in a page.
#pragma once

#include <tao/pegtl.hpp>
#include <tao/pegtl/contrib/raw_string.hpp>

namespace scrutineer::script::grammar {

using namespace tao::pegtl;  // NOLINT(google-build-using-namespace): a grammar is written in it

// ---- words and blanks

struct long_text : raw_string<'[', '=', ']'> {};
struct comment : seq<two<'-'>, sor<long_text, until<eolf>>> {};
struct blank : star<sor<ascii::space, comment>> {};

template <char... letters>
struct word : seq<ascii::string<letters...>, not_at<ascii::identifier_other>> {};
struct word_and : word<'a', 'n', 'd'> {};
struct word_break : word<'b', 'r', 'e', 'a', 'k'> {};
struct word_do : word<'d', 'o'> {};
struct word_else : word<'e', 'l', 's', 'e'> {};
struct word_elseif : word<'e', 'l', 's', 'e', 'i', 'f'> {};
struct word_end : word<'e', 'n', 'd'> {};
struct word_false : word<'f', 'a', 'l', 's', 'e'> {};
struct word_for : word<'f', 'o', 'r'> {};
struct word_function : word<'f', 'u', 'n', 'c', 't', 'i', 'o', 'n'> {};
struct word_goto : word<'g', 'o', 't', 'o'> {};
struct word_if : word<'i', 'f'> {};
struct word_in : word<'i', 'n'> {};
struct word_local : word<'l', 'o', 'c', 'a', 'l'> {};
struct word_nil : word<'n', 'i', 'l'> {};
struct word_not : word<'n', 'o', 't'> {};
struct word_or : word<'o', 'r'> {};
struct word_repeat : word<'r', 'e', 'p', 'e', 'a', 't'> {};
struct word_return : word<'r', 'e', 't', 'u', 'r', 'n'> {};
struct word_then : word<'t', 'h', 'e', 'n'> {};
struct word_true : word<'t', 'r', 'u', 'e'> {};
struct word_until : word<'u', 'n', 't', 'i', 'l'> {};
struct word_while : word<'w', 'h', 'i', 'l', 'e'> {};
struct reserved
    : sor<word_and, word_break, word_do, word_else, word_elseif, word_end, word_false, word_for,
          word_function, word_goto, word_if, word_in, word_local, word_nil, word_not, word_or,
          word_repeat, word_return, word_then, word_true, word_until, word_while> {};
struct name : seq<not_at<reserved>, ascii::identifier> {};

template <class... Parts>  // the parts with blanks between them
struct row;
template <class First, class... Others>
struct row<First, Others...> : seq<First, seq<blank, Others>...> {};
template <class Item, class Separator>
struct items : seq<Item, star<blank, Separator, blank, Item>> {};

// ---- expressions

struct expression;
struct block;
struct comma : one<','> {};
struct expressions : items<expression, comma> {};

template <char Quote>
struct quoted : seq<one<Quote>, until<one<Quote>, sor<seq<one<'\\'>, any>, any>>> {};
struct text : sor<quoted<'"'>, quoted<'\''>, long_text> {};
struct exponent : seq<one<'e', 'E', 'p', 'P'>, one<'+', '-'>> {};
struct numeral : seq<opt<one<'.'>>, ascii::digit, star<sor<exponent, ascii::alnum, one<'.'>>>> {};

struct name_used : name {};
struct name_declared : name {};
struct named_key : name {};
struct field
    : sor<row<one<'['>, expression, one<']'>, one<'='>, expression>,
          seq<named_key, blank, one<'='>, not_at<one<'='>>, blank, expression>, expression> {};
struct fields : seq<items<field, one<',', ';'>>, opt<blank, one<',', ';'>>> {};
struct table : seq<one<'{'>, opt<blank, fields>, blank, one<'}'>> {};

struct dots : ellipsis {};
struct parameters
    : seq<one<'('>, opt<blank, items<sor<dots, name_declared>, comma>>, blank, one<')'>> {};
struct function_body : row<parameters, block, word_end> {};
struct function : row<word_function, function_body> {};

struct table_alone : table {};  // f { ... }
struct arguments : sor<seq<one<'('>, opt<blank, expressions>, blank, one<')'>>, table_alone, text> {
};
struct suffix : sor<row<one<':'>, name, arguments>, seq<one<'.'>, not_at<one<'.'>>, blank, name>,
                    arguments, row<one<'['>, expression, one<']'>>> {};
struct suffixed : seq<sor<row<one<'('>, expression, one<')'>>, name_used>, star<blank, suffix>> {};
struct simple
    : sor<numeral, text, dots, word_nil, word_true, word_false, table, function, suffixed> {};

struct unary;
struct not_expression : row<word_not, unary> {};
struct minus : seq<one<'-'>, not_at<one<'-'>>> {};
struct tilde : seq<one<'~'>, not_at<one<'='>>> {};
struct unary : sor<not_expression, row<sor<minus, one<'#'>, tilde>, unary>,
                   seq<simple, opt<blank, one<'^'>, blank, unary>>> {};
struct slash : one<'/'> {};
struct zero : seq<blank, one<'0'>, not_at<sor<ascii::identifier_other, one<'.'>>>> {};
struct by_zero : seq<sor<two<'/'>, one<'%'>>, tao::pegtl::at<zero>> {};
struct arithmetic : sor<by_zero, two<'.'>, two<'<'>, two<'>'>, two<'/'>, slash, minus, tilde,
                        one<'+', '*', '%', '&', '|'>> {};
struct operand : seq<unary, star<blank, arithmetic, blank, unary>> {};
struct comparator : sor<two<'='>, ascii::string<'~', '='>, ascii::string<'<', '='>,
                        ascii::string<'>', '='>, one<'<', '>'>> {};
struct comparison : items<operand, comparator> {};
struct and_expression : items<comparison, word_and> {};
struct expression : items<and_expression, word_or> {};

// ---- statements

struct condition : expression {};
struct needs_or_wants : sor<word<'n', 'e', 'e', 'd', 's'>, word<'w', 'a', 'n', 't', 's'>> {};
// Further arguments are an error when the call runs. To go back and read it as another call would
// double the time with each level of nesting.
struct needs : row<needs_or_wants, one<'('>, condition, opt<comma, blank, expressions>, one<')'>> {
};
struct target : suffixed {};
struct assigned : seq<one<'='>, not_at<one<'='>>, blank, expressions> {};
struct assignment_or_call : seq<items<target, comma>, opt<blank, assigned>> {};
struct function_name : seq<name_used, star<blank, one<'.', ':'>, blank, name>> {};

struct attribute : row<one<'<'>, name, one<'>'>> {};
struct local_names : items<seq<name_declared, opt<blank, attribute>>, comma> {};
struct local_function : row<word_local, word_function, name_declared, function_body> {};
struct local_variables : seq<word_local, blank, local_names, opt<blank, assigned>> {};
struct function_statement : row<word_function, function_name, function_body> {};

struct loop_names : items<name_declared, comma> {};
struct loop
    : row<word_for, loop_names, sor<one<'='>, word_in>, expressions, word_do, block, word_end> {};
struct while_loop : row<word_while, condition, word_do, block, word_end> {};
struct statements;
struct repeat_loop : row<word_repeat, statements, word_until, condition> {};
struct branch : row<condition, word_then, block> {};
struct if_statement : seq<word_if, blank, branch, star<blank, word_elseif, blank, branch>,
                          opt<blank, word_else, blank, block>, blank, word_end> {};
struct return_statement : seq<word_return, opt<blank, expressions>, opt<blank, one<';'>>> {};
struct label : row<two<':'>, name, two<':'>> {};

struct jump : row<word_goto, name> {};
struct statement : sor<one<';'>, label, word_break, jump, row<word_do, block, word_end>, while_loop,
                       repeat_loop, if_statement, loop, function_statement, local_function,
                       local_variables, return_statement, needs, assignment_or_call> {};
struct statements : star<seq<statement, blank>> {};
struct block : statements {};
struct file : seq<blank, block, eof> {};

/// The same text, looked at for its comments alone.
struct pieces : star<sor<comment, text, any>> {};

}  // namespace scrutineer::script::grammar
