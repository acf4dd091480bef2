// Package internal groups the parts of the hrun command. They may import any part of the product, and
// reach hosts through runner.Client.
//
// A command has a package with its own flags: apply, adhoc, ansibleplaybook, certificate, describe,
// scaffold, and those whose names end in "cmd". Package cmdtree assembles them. The others have what
// commands share, such as flags and output, or one large job, such as convert.
package internal
