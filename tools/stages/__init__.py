"""Runs the stages of the second tier, and keeps the record of when each last passed."""
