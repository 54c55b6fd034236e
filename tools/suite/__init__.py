"""The test runner behind `./dev test`. docs/development/testing.md describes what it guarantees."""
