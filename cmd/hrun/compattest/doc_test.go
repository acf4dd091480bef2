// Package compattest tests that hrun still does what its earlier builds did. It runs the
// recorded playbooks that need no container, and the jobs in testdata/jobs. It compares their
// exit codes, JSON and files with testdata/recorded, which those builds have written:
//
//	go test -tags lab -run TestLabSameAsEarlierBuilds/AREA/NAME
//	go test -tags lab,soak -run TestSoakEarlierBuilds/AREA/NAME -update  # record
//
// A JSON object may gain keys, and messages may be reworded. Any other difference fails, unless
// testdata/corrected.txt names the wrong result that it corrects. A playbook without a recording
// is not compared, so put new behavior in a new playbook.
//
// A job is a txtar archive. Each line of its comment is a shell command, which runs in the
// directory with the archive's files. The inventory "hosts" has web1 and web2, each with a
// directory {{ dir }}. The command "program" is testdata/program, compiled with the same build.
package compattest
