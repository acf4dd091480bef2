package warning

import "slices"

// StrictVariable turns the warnings of [Doubts] into errors.
const StrictVariable = "hrun_strict_recipes"

// Doubts returns the names of the warnings that say a recipe may send an old or a wrong value. Some correct
// recipes cause them too, so they are only errors on request.
func Doubts() []Name {
	return []Name{AfterVariable, BuildState, LocalFile, OverwrittenField, VaryingTask, WorkerDiffers}
}

// Refused reports whether a warning is an error for an inventory's hosts.
func Refused[H Host](name Name, hosts ...H) bool {
	return slices.Contains(Doubts(), name) && slices.ContainsFunc(hosts, isStrict) && !Accepted(name, hosts...)
}

func isStrict[H Host](h H) bool {
	var strict bool
	err := h.Decode(StrictVariable, &strict) // the inventory has validated it, so it can only be missing
	return err == nil && strict
}
