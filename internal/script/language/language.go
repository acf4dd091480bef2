// Package language keeps the messages of sudo, su and doas in English, and those of other programs as they are.
package language

// Untranslated goes in front of LANGUAGE while sudo, su or doas runs, since hrun reads their messages.
// gettext stops at the C. Unlike a change to LC_ALL, this can be undone in the shell that they start.
const Untranslated = "C:hrun"

// Restore removes [Untranslated].
const Restore = `case ${LANGUAGE-} in ` + Untranslated + `) unset LANGUAGE ;; ` + Untranslated + `:*) LANGUAGE=${LANGUAGE#` + Untranslated + `:} ;; esac
`
