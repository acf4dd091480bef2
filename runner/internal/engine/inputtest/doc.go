// Package inputtest applies recipes whose local files hrun can only find by observing their builds. That needs a
// package without caches, and a process in which no other test reads files. It has only tests.
package inputtest
