"""A PASS that denies harm, in a file without `end`, does not fail if the run lasts an hour longer."""
from harms import denials
from subject import LeftOut, Subject

TRIES = 3


def check(subject: Subject) -> list[str]:
    if "end" in subject.written:
        raise LeftOut("it has an end")
    dice = subject.dice("longer run")
    early = subject.run(expect=[], end={"after-last": "10s"})
    conditions = denials(early["metrics"], dice.choice([40, 90, 300]))
    if not conditions:
        raise LeftOut("it has no harm to deny")

    # One long run shows which conditions would fail. Each of those must not pass alone.
    late = subject.run(expect=conditions, end={"at": f"{early['simulated_ns'] // 10**9 + 3600}s"})
    failing = [each["text"] for each in late["expectations"] if each["verdict"] == "fail"]
    problems = []
    for condition in dice.sample(failing, min(TRIES, len(failing))):
        if subject.run(expect=[condition])["verdict"] == "pass":
            problems.append(f"`{condition}` passes, and fails an hour later")
    return problems
