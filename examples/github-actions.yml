# A gate for GitHub Actions. Copy it to .github/workflows/, your suite to election/gate.toml, and the
# Debian package (`./bootstrap dist` of Scrutineer makes it) to a place that CI can reach.
# Make the package on the system that the job runs on: it needs the libraries of that system.
name: leader election

on: [push, pull_request]

permissions:
  contents: read
  security-events: write  # for the upload to code scanning

jobs:
  scrutineer:
    runs-on: ubuntu-24.04
    timeout-minutes: 15  # longer than the deadline below: the gate ends by itself, with its reports
    steps:
      - uses: actions/checkout@v4

      - name: Install
        run: sudo apt-get update && sudo apt-get install -y ./election/scrutineer_*.deb

      # Results by what they depend on: an unchanged model is not searched again.
      - uses: actions/cache@v4
        with:
          path: ~/.cache/scrutineer
          key: scrutineer-${{ hashFiles('election/**') }}
          restore-keys: scrutineer-

      # Annotations and the job's summary come by themselves: GITHUB_ACTIONS is set.
      - name: Check
        run: >-
          scrutineer suite election/gate.toml --strict --deadline 10m
          --baseline election/known-bugs.txt
          --junit junit.xml --sarif scrutineer.sarif --html report

      - if: always()
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: scrutineer.sarif
          category: scrutineer

      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: scrutineer
          path: |
            junit.xml
            report
