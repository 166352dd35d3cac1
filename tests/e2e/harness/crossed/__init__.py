"""The parts of crossed_test.py: site features, events, neighbours, and the options covered."""
