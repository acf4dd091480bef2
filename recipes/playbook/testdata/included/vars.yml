prefix: included
