"""The parts of crossed_test.py: site features, events, and the options that they cover."""
