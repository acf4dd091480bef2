// Package pycompat groups Go versions of the parts of Python whose exact behavior playbooks depend on.
// None starts Python. They import only the packages of localos, diag and text.
package pycompat
