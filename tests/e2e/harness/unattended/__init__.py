"""The parts of unattended_test.py.

    world        the machines and their sites, installed with the manual's commands
    application  the program that serves each site
    visitors     steady requests and WebSockets, and a record of every visit
    judge        the rules that the visits must satisfy
    faults       what goes wrong, and what each fault may cost; add new faults there
    quiet        the phase in which nothing may restart, reload or notify
"""
