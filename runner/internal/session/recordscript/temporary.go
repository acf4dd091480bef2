package recordscript

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// randomPart stands for eight random characters in a declared name, as for mktemp(1).
const randomPart = "XXXXXXXX"

// temporaries defines the functions that find paths which the run has created without recording them. If a task
// removes one, that is neither copied nor undone, since it may hold a secret and was not there before the run.
//
//	_rec_missing PATH           notes that a command may create it
//	_rec_random PREFIX SUFFIX   notes that the change creates a path with random characters between those
//	_rec_named_randomly         follows the change, and finds that path
//	_rec_temporary NAME         tests whether _rec_at is such a path; a command may also have moved an older file there
//	_rec_predates PATH          tests whether it was last written before the first change of the run
const temporaries = `_rec_made= _rec_temps= _rec_prefix=
_rec_missing() { [ -e "$1" ] || _rec_made=$_rec_made$_rec_nl$1$_rec_nl; }
_rec_random() {
  _rec_prefix=$1 _rec_suffix=$2 _rec_taken=$_rec_nl
  for _rec_x in "$1"????????"$2"; do _rec_taken=$_rec_taken$_rec_x$_rec_nl; done
}
_rec_named_randomly() {
  [ -n "$_rec_prefix" ] || return 0
  for _rec_x in "$_rec_prefix"????????"$_rec_suffix"; do
    case $_rec_taken in *"$_rec_nl$_rec_x$_rec_nl"*) ;; *) _rec_temps=$_rec_temps$_rec_nl$_rec_x$_rec_nl ;; esac
  done
  _rec_prefix=
}
_rec_predates() { [ "$_rec_dir" -nt "$1" ]; }
_rec_temporary() {
  [ -d "$_rec_at" ] || ! _rec_predates "$_rec_at" || return
  case $_rec_temps in *"$_rec_nl$1$_rec_nl"*) return 0 ;; esac
  case $_rec_made in *"$_rec_nl$1$_rec_nl"*) [ -f "$_rec_at" ] ;; *) return 1 ;; esac
}
`

// mayCreate returns the lines that note the paths which some work may create without recording them.
func (w *Writer) mayCreate(work Work) (lines []sh.Script) {
	if prefix, suffix, isRandom := strings.Cut(work.random, randomPart); isRandom {
		lines = append(lines, sh.Cmd("_rec_random", prefix, suffix))
	}
	for _, r := range work.named {
		if name := path.Clean(r.Name); work.Wide && !w.paths[name] {
			lines = append(lines, sh.Cmd("_rec_missing", name))
		}
	}
	return lines
}
