package program

import "strings"

// LocalChangesFact has [Build.LocalChanges], among the facts of [PastHost].
const LocalChangesFact = "local changes"

// StagesThatNeed starts the title of the work that waits for a missing file. The name of that file follows.
const StagesThatNeed = "stages that need "

const localFile = resultOf + "the stages that may make "

// LocalFileName names the result that a play waits for if a file on the control node is missing.
// Place is that of the last stage that may make it.
func LocalFileName(file, place string) string { return localFile + file + " (" + place + ")" }

// AwaitedFile returns the file of a [LocalFileName], or "" for any other fact.
func AwaitedFile(fact string) string {
	rest, is := strings.CutPrefix(fact, localFile)
	if !is {
		return ""
	}
	return rest[:max(0, strings.LastIndex(rest, " ("))]
}

// AwaitSameStage reports whether two facts are from [LocalFileName], with the same place. Their files may
// differ, as when each build makes up another name.
func AwaitSameStage(a, b string) bool {
	place := func(fact string) string { return strings.TrimPrefix(fact, localFile+AwaitedFile(fact)) }
	return AwaitedFile(a) != "" && AwaitedFile(b) != "" && place(a) == place(b)
}

// LocalWatcher is a [Driver] that counts the steps of the run that have changed the control node, or a
// container on it.
type LocalWatcher interface {
	LocalChanges() int64

	// SharesKernel reports whether the steps of the driver's own host count. It may be false until the first round trip.
	SharesKernel() bool
}
