package corosync

// Text returns corosync.conf as the role writes it on that host, which must be one of
// the nodes, or what is wrong with the fields. The default log file is Debian's.
func (m Member) Text(host string) (string, error) {
	m = m.WithDefaults()
	if err := m.check(host); err != nil {
		return "", err
	}
	return m.render()
}
