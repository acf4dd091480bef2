package recipes

// Named gives a recipe the name that its errors use. By default they use its Go type.
type Named struct {
	Name string
	Recipe
}
