p_found: general
