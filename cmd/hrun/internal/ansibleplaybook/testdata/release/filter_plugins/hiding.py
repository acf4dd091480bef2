from hidden import hide


class FilterModule:
    def filters(self):
        return {"hide": hide}
