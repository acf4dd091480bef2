p_found: specific
