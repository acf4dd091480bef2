from hidden import hide


class TestModule:
    def tests(self):
        return {"hidden": lambda source: bool(hide(source))}
