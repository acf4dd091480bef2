package cib

// Alert is a program that pacemaker runs, as the user hacluster, after each event of a node,
// of a resource or of fencing. Recipients and filters that an administrator has added are kept.
type Alert struct {
	ID   string
	Path string // absolute; the program must be on every node
}

func (m *merger) alert(a Alert) error {
	n, err := m.object("alerts", "alert", a.ID)
	if err != nil {
		return err
	}
	n.set("path", a.Path)
	return nil
}
