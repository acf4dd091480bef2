// Package hostrecord defines the record that a host keeps of the changes that runs have made to it:
// its types, its format, and the scripts that read it. Package recordscript, in the runner, writes it.
//
// The subpackage prune finds leftovers in a record, and internal/undo takes runs back. This package and
// prune may import tasks and the inventory, but not program.
//
// # Files
//
// Each account has its own record, in the directory [Name] of its state directory. Only that
// account may enter it.
//
//	record-1/
//	    000041.index       the latest entry of each path and unit, as of run 41
//	    000042-ID/log      what run 42 has done; ID is [Run.ID]
//	    000042-ID/kept/    copies of the files that it has replaced or removed
//	    000042-ID/ends     a line for each end line of the log, which shows whether that is cut
//	    000042-ID/written  the paths whose content is the run's own, and so is never copied
//	    claims/            see [Record.Claims]
//	    in-sync            see [Record.InSync]
//
// The numbers give the order of the runs on this host, whatever the clocks say. An index stands for
// all runs up to its number, so readers ignore those and any lower index.
//
// # Lines
//
// A log only grows. Each line has fields that tabs separate, and the last field is a period. A line
// without that was cut short, and is ignored, like a line of an unknown kind and any further fields. No
// field is empty: "-" stands for nothing. A backslash, a tab and a newline are written as \\, \t
// and \n, which printf %b undoes. Times are seconds since 1970, by the control node's clock.
//
//	run     ID TIME PROJECT PERSON COMMIT UNDOES SOURCE...
//	login   USER PORT KEYFILE...
//	secret  TEXT
//	change  CHANGE TIME HOST TASK PLACE FLAGS IRREVERSIBLE ACCOUNT PLANNED [FIRST]
//	unit    CHANGE MANAGER UNIT BOOT ACTIVE MASK BOOT ACTIVE MASK
//	repeat  CHANGE MANAGER UNIT VERB
//	notify  CHANGE MARKER NOTES
//	handles CHANGE MARKER
//	cause   CHANGE PLACE
//	before  CHANGE STATE COPY PATH NAME [INODE LINKS]
//	tree    CHANGE PATH
//	temp    CHANGE PATH
//	lost    CHANGE REASON PATH
//	done    CHANGE STATUS
//	other   CHANGE PATH
//	after   STATE PATH [CHANGE]
//	end
//
// The lines from change to lost are written before the change starts, the next three right after it, and an end
// line after each round trip. CHANGE is a word that is unique within the run, since several shells may write to
// one log. FLAGS has the letter of a [Scope], "h" for a handler, "s" for [Change.Sensitive], "f" for [Change.Final],
// "u" for [Change.ResultUsed], and "q" for [Change.WasRead].
//
// A unit has its state before the change, and then the planned one. COPY is relative to the run's
// directory. Parents come before what is in them. PLANNED is [Intent.Planned]; "maybe " before a digest means
// that the change may write another content, and " from PATH" after it names the source of a copy.
// "any " comes before the digests of all the files that the change may write.
// FIRST is [Change.First]. A cause line has one of [Change.Causes].
//
// A tree line says that each path below PATH has a before line, so any other one there is new. A lost
// line says that what is below PATH, or in it, is not recorded. An other line says that the change has not written
// a path of its tree, although something else may have. A temp line says that the change removes a path which
// the run has created without recording it.
//
// An after line with a CHANGE says what that has left. One without says what a command which names the path has
// left, so that this does not count as an edit on the host.
//
// A log whose changes have no scope is from an earlier build. It has no end lines, and no after line has a CHANGE:
// those were written at the end of a round trip, and again for all paths after any command.
//
// STATE is seven fields, of which an absent or unknown path has only the first:
//
//	TYPE MODE UID GID SIZE MODIFIED VALUE
//
// TYPE is a [Type], MODE is octal, and VALUE is the SHA-256 digest of a file or the target of a link.
//
// An index has these lines. Each run line holds for the paths and units that follow.
//
//	run, secret  as in a log
//	path         TIME TASK PLACE FLAGS STATE PATH NAME
//	latest-unit  TIME TASK PLACE UNIT BOOT ACTIVE MASK
//
// There, FLAGS has "c" for [Latest.Created], and "e" for [Latest.Edited].
package hostrecord
