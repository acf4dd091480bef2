package runner

func (q *request) usedSecrets() map[string][]byte { return nil }
func (q *request) adoptSecrets(map[string][]byte) {}
