package recipes

import "github.com/hrun-dev/hrun/internal/program"

// Must returns the value if err is nil. Otherwise it ends the recipe, the role or the function
// of [Host.After] that it is in, as if that had returned the error, and adds the line:
//
//	db := recipes.Must(p.Inventory.Group("db"))[0]
//
// Outside a build, or in a goroutine that the recipe has started, it panics.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(&program.MustError{Caller: program.CallSite(), Err: err})
	}
	return value
}

// catchMust, if deferred, stores the error of [Must] in *err. Any other panic goes on.
func catchMust(err *error) {
	switch recovered := recover().(type) {
	case nil:
	case *program.MustError:
		*err = recovered
	default:
		panic(recovered)
	}
}

// callRecipe calls code that may use [Must].
func callRecipe(code func() error) (err error) {
	defer catchMust(&err)
	return code()
}
