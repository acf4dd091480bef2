package runner

// usedSecrets returns the secrets that the recipes have read or created so far, for the
// workers of a distributed run. It has no SSH CA that only signs logins. Call it before
// prepareLogins, which reads passwords in the same way as a recipe reads a variable.
func (q *request) usedSecrets() map[string][]byte { return q.secrets.Used() }

// adoptSecrets makes a worker build with the client's secrets. Call it before the first
// build. The worker reads any others from its own source, and stores none.
func (q *request) adoptSecrets(given map[string][]byte) { q.store = q.secrets.Adopt(given, q.store) }
