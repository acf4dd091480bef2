argument_specs:
  main:
    options:
      shop_db_password: {type: str, required: true, no_log: true, description: The password of the database.}
      shop_tier: {type: str, choices: [test, live]}
