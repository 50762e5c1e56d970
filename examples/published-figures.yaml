# Reproduces results from papers on the built-in protocols, and writes a table of published and measured values:
#
#   npx splitbrain study examples/published-figures.yaml
#
# If you interrupt it, the same command resumes it.
name: Reproducing published results
experiments:
  - quorum/pbs # staleness of partial-quorum reads (Bailis et al., 2012)
  - raft/election-times # split votes, and time without a leader (Ongaro, 2014)
  - chang-roberts/complexity # messages per ring election (Chang and Roberts, 1979)
  - lcr/complexity # rounds and messages on a synchronous ring (Lynch, 1996)
  - quorum/ring # key movement and load balance (Karger et al., 1997)
seeds: 5
