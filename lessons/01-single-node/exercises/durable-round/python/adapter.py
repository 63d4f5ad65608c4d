# A disk that can lose power on demand, and a machine that restarts afterward.


class PowerCut(BaseException):
    """Raised when the power fails."""


class FailingDisk(learner.Disk):
    def __init__(self):
        super().__init__()
        self.changes_left = float("inf")
        self.kept = 0

    def append(self, file, data):
        self.changes_left -= 1
        if self.changes_left == 0:
            super().append(file, data[: self.kept])
        if self.changes_left <= 0:
            raise PowerCut
        super().append(file, data)

    def delete(self, file):
        self.changes_left -= 1
        if self.changes_left <= 0:
            raise PowerCut
        super().delete(file)


class Machine:
    def __init__(self):
        self.disk = FailingDisk()
        self.open()

    def open(self):
        self.learner_object = learner.DurableStore(self.disk)

    def guarded(self, act, *arguments):
        try:
            act(*arguments)
        except PowerCut:
            self.disk.changes_left = float("inf")
            self.open()
            return "power cut"
        return None

    def power_cut(self, changes, kept):
        self.disk.changes_left = changes
        self.disk.kept = kept

    def restart(self):
        return self.guarded(self.open)

    def put(self, key, value):
        return self.guarded(self.learner_object.put, key, value)

    def delete(self, key):
        return self.guarded(self.learner_object.delete, key)

    def get(self, key):
        return self.learner_object.get(key)

    def merge(self):
        """Merges the files and returns the number of frames left on disk."""
        cut = self.guarded(self.learner_object.merge)
        return cut or sum(len(learner.replay(self.disk.read(file))) for file in self.disk.files())


def new(_disk):
    return Machine()
