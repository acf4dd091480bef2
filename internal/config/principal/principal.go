// Package principal names the principals of SSH certificates, for the code that
// signs certificates and the code that configures sshd. A user name cannot
// contain a colon, so none of these is ever taken for a user.
package principal

// Hrun returns the principal of hrun's own logins as the user. Hosts accept it
// whatever groups they are in, so a change of groups cannot lock hrun out.
func Hrun(user string) string { return "hrun:" + user }

// Group returns the principal that logs in as the user on the hosts of a group.
func Group(group, user string) string { return "group:" + group + ":" + user }
