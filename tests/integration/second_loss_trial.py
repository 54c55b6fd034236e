"""A second machine is lost as soon as the status says that the first has been replaced.

Fails now and then on a busy machine: the status says so a little before JetStream bears that loss (docs/guide/three-machines.md, limits).

usage: second_loss_trial.py PROGRAM
"""
import cluster_stream_test
import machine_test
from program import main


class Servers(cluster_stream_test.Servers):
    loses_a_second = True


class Machines(machine_test.Machines):
    loses_a_second = True


if __name__ == "__main__":
    main()
