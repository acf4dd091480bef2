package program

// Site says where a playbook has a task.
type Site struct {
	Place   string // FILE:LINE; may be empty
	Role    string // may be empty
	Unnamed bool   // its title is only the name of its module
}

// Mention returns the title of a task as a message about another one has it.
func (s Site) Mention(title string) string {
	if s.Unnamed && s.Place != "" {
		return title + " (" + s.Place + ")"
	}
	return title
}

// Where returns the step's site, or the zero value if it has none.
func (s *Step) Where() Site {
	if s.Site == nil {
		return Site{}
	}
	return *s.Site
}

// Mention returns the title of the step as a message about another one has it.
func (s *Step) Mention() string { return s.Where().Mention(s.Title) }
