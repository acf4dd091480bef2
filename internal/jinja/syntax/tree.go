package syntax

// Pos is a position in the source. Both numbers start at 1, and the column counts bytes.
type Pos struct{ Line, Column int }

// Position returns where a node starts, or where its operator is.
func (p Pos) Position() Pos { return p }

// Tree is a parsed template. Nothing modifies it after parsing.
type Tree struct {
	Body   []Statement
	Blocks []*Block // at any depth

	Options          Options // after the header and the defaults
	TrailingNewlines int     // of the source

	// What the template uses anywhere, in the order of the source.
	Filters    []*Filter
	Calls      []*Call
	Attributes []*Attribute
	Loads      bool // it includes, imports or extends another template
}

// Statement is one of the types from [Data] to [Jump].
type Statement interface{ Position() Pos }

// Expr is one of the types from [Constant] to [Filter].
type Expr interface{ Position() Pos }

type (
	// Data is text outside the delimiters.
	Data struct {
		Pos
		Text any // a string, boxed once
	}

	// Output is {{ Value }}.
	Output struct {
		Pos
		Value Expr
	}

	// If is a branch. An elif is an If in Else.
	If struct {
		Pos
		Condition  Expr
		Then, Else []Statement
	}

	// For is a loop. Its Target is a [Name] or a [Tuple] of targets.
	For struct {
		Pos
		Target, Items Expr
		Condition     Expr // may be nil
		Recursive     bool
		Body, Else    []Statement
	}

	// Set assigns to a [Name], an [Attribute] of a namespace, or a [Tuple] of targets.
	Set struct {
		Pos
		Target, Value Expr
	}

	// Do evaluates an expression and drops its value.
	Do struct {
		Pos
		Value Expr
	}

	// With runs Body in a new scope.
	With struct {
		Pos
		Sets []*Set
		Body []Statement
	}

	// Macro defines a function. As an expression, it is the body of a call block.
	Macro struct {
		Pos
		Name       string
		Parameters []string
		Defaults   []Expr // nil for a parameter without one
		Body       []Statement

		Varargs, Kwargs, Caller bool // whether Body uses these names
	}

	// Block is a part that a child template may replace.
	Block struct {
		Pos
		Name             string
		Scoped, Required bool
		Body             []Statement
	}

	// Extends names the parent template.
	Extends struct {
		Pos
		Template Expr
	}

	// Include outputs a template, or the first of a list that exists.
	Include struct {
		Pos
		Template               Expr
		IgnoreMissing, Context bool
	}

	// Import is "import Template as Module", or "from Template import Names as Aliases".
	Import struct {
		Pos
		Template       Expr
		Module         string
		Names, Aliases []string
		Context        bool
	}

	// Jump is break or continue.
	Jump struct {
		Pos
		Break bool
	}
)

type (
	// Constant is nil, a bool, an int64, a *big.Int, a float64 or a string.
	Constant struct {
		Pos
		Value any

		// Embedded marks a string with {{ in the terms of a lookup, where Ansible
		// evaluates it as a template.
		Embedded bool
	}

	// Name reads a variable.
	Name struct {
		Pos
		Name string
	}

	// List is [Items].
	List struct {
		Pos
		Items []Expr
	}

	// Tuple is (Items).
	Tuple struct {
		Pos
		Items []Expr
	}

	// Dict is {key: value}.
	Dict struct {
		Pos
		Pairs []Expr // keys and values alternate
	}

	// Attribute is Of.Name.
	Attribute struct {
		Pos
		Of     Expr
		Name   string
		Source string // as written, for errors
	}

	// Item is Of[Key].
	Item struct {
		Pos
		Of, Key Expr
		Source  string // as written, for errors
	}

	// Slice is Of[Start:Stop:Step].
	Slice struct {
		Pos
		Of     Expr
		Bounds [3]Expr // each may be nil
	}

	// Unary applies not, - or +.
	Unary struct {
		Pos
		Operator string
		Operand  Expr
	}

	// Binary applies and, or, ~ or an arithmetic operator.
	Binary struct {
		Pos
		Operator    string
		Left, Right Expr
	}

	// Comparison is a chain such as 1 < x <= 3.
	Comparison struct {
		Pos
		Operands  []Expr
		Operators []string
	}

	// Conditional is "Then if Condition else Else".
	Conditional struct {
		Pos
		Condition, Then Expr
		Else            Expr // may be nil
	}

	// Capture is the output of the body of a set block or a filter block.
	Capture struct {
		Pos
		Body []Statement
	}

	// Call is Function(Arguments).
	Call struct {
		Pos
		Function Expr
		Arguments
	}

	// Filter is "Subject | Name(Arguments)", or with Test "Subject is Name(Arguments)".
	Filter struct {
		Pos
		Subject Expr
		Name    string // without "ansible.builtin."
		Written string // the name with it
		Test    bool
		Arguments
	}
)

// Arguments are those of a call, a filter or a test.
type Arguments struct {
	Positional, Named []Expr
	Names             []string
	Star, StarStar    Expr // *list and **mapping; may be nil
}

// Lookup reports whether the call runs a lookup plugin.
func (c *Call) Lookup() bool {
	f, ok := c.Function.(*Name)
	return ok && (f.Name == "lookup" || f.Name == "query" || f.Name == "q")
}
