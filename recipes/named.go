package recipes

// Named gives a recipe the name that its errors use. By default they use its Go type.
type Named struct {
	Name string
	Recipe
}

// unwrap returns a recipe's name, and the recipe without a [Named] wrapper.
func unwrap(r Recipe) (string, Recipe) {
	if named, ok := r.(Named); ok {
		return named.Name, named.Recipe
	}
	return nameOf(r), r
}
