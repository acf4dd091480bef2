package hosttask

import "github.com/hrun-dev/hrun/tasks/sh"

// Divide returns the part of a question's query that divides the lines of a shell variable among the subjects
// in "$@", so that no answer has to go through them all. It sets the variable with the suffix N to the text
// for subject N, and returns from the query if that fails.
//
// The awk program reads the lines, finds the subjects in subject[1] to subject[count], and leaves
// their texts in text[1] to text[count].
func Divide(variable, program string) sh.Script {
	program = "BEGIN { for (count = 0; count + 1 < ARGC; count++) subject[count + 1] = ARGV[count + 1]; ARGC = 1 }\n" +
		program + "\nEND { for (i = 1; i <= count; i++) printf \"%s\\036\", text[i] }"
	name := sh.Script(variable)
	return `divided=$(printf '%s\n' "$` + name + `" | ` + sh.Cmd("awk", program) + ` "$@") || return
set -f; n=0 IFS='` + "\x1e" + `'
for text in $divided; do n=$((n + 1)); eval "` + name + `$n=\$text"; done
set +f; unset IFS
[ $n = $# ] || return`
}

// DivideByName is like [Divide] for subjects that are names with spaces between them. A subject gets the lines
// that have one of its names, or the name "*", each with its newline. Name is an awk expression for
// the name of a line, whose fields are separated by "|".
func DivideByName(variable, name string) sh.Script {
	return Divide(variable, `BEGIN {
	FS = "|"
	for (i = 1; i <= count; i++) for (n = split(subject[i] " *", names, " "); n > 0; n--) if (!seen[i, names[n]]++) wants[names[n]] = wants[names[n]] " " i
}
{ for (n = split(wants[`+name+`], list, " "); n > 0; n--) text[list[n]] = text[list[n]] $0 "\n" }`)
}

// Collect takes the place of [Divide] in a query that runs awk anyway, and starts no process. The command prints
// lines of the form "VARIABLEN:LINE", for one of the variables and subject N. Collect leaves each LINE in
// VARIABLEN, with its newline, and returns from the query if the command fails.
func Collect(command sh.Script, variables ...sh.Script) sh.Script {
	var empty sh.Script
	for _, name := range variables {
		empty += name + "$n= "
	}
	return `divided=$(` + command + `) || return
n=0
for subject; do n=$((n + 1)); eval "` + empty + `"; done
set -f; IFS='
'
for line in $divided; do eval "${line%%:*}=\$${line%%:*}\${line#*:}\$IFS"; done`
}
