p_rank: included
