// Package inputtest applies recipes whose local files hrun can only find by observing their builds. That needs a
// process in which no other test uses the trace, or reads files. It has only tests.
package inputtest
