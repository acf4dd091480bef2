package typed

func systemRules() map[string]Rule { return map[string]Rule{} }
