plugin: hiding
