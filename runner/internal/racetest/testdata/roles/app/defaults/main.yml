scheme: tcp
