# A gate on GitHub Actions, for a project in Go, Python or Java.
#
# 1. Copy this file to .github/workflows/.
# 2. Commit gate.toml at the root of your repository. A sweep writes it: --write-suite gate.toml
# 3. Fill in SCRUTINEER_REPOSITORY below.
#
# The first run builds Scrutineer. Later runs take it from the cache, until that repository changes.
name: leader election

on: [push, pull_request]

env:
  # OWNER/NAME or a URL, readable without a token: a fork's pull request gets no variable or secret.
  SCRUTINEER_REPOSITORY: ''

permissions:
  contents: read
  actions: read           # these two for the upload to code scanning
  security-events: write

jobs:
  scrutineer:
    runs-on: ubuntu-24.04
    timeout-minutes: 45  # for the first build, and then the gate's own deadline
    steps:
      - uses: actions/checkout@v7

      - name: Fetch Scrutineer
        id: source
        run: |
          REPOSITORY=$SCRUTINEER_REPOSITORY
          case $REPOSITORY in
            '') echo "::error::fill in SCRUTINEER_REPOSITORY in this workflow"; exit 1 ;;
            *:* | /*) ;;
            *) REPOSITORY=$GITHUB_SERVER_URL/$REPOSITORY ;;
          esac
          git clone --quiet --depth 1 "$REPOSITORY" "$RUNNER_TEMP/source"
          commit=$(git -C "$RUNNER_TEMP/source" rev-parse HEAD)
          echo "key=scrutineer-ubuntu-24.04-$(uname -m)-$commit" >> "$GITHUB_OUTPUT"

      - id: package
        uses: actions/cache/restore@v6
        with:
          path: ${{ runner.temp }}/package
          key: ${{ steps.source.outputs.key }}

      # With CI set, a warning of a newer compiler would end the build.
      - name: Build the package
        if: steps.package.outputs.cache-hit != 'true'
        run: |
          cd "$RUNNER_TEMP/source"
          env -u CI ./bootstrap dist
          mkdir "$RUNNER_TEMP/package"
          cp build/release/dist/scrutineer-*.tar.gz "$RUNNER_TEMP/package"

      # Saved now, since a job whose gate fails would save nothing at its end.
      - if: steps.package.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ${{ runner.temp }}/package
          key: ${{ steps.source.outputs.key }}

      - name: Install
        run: |
          mkdir "$RUNNER_TEMP/scrutineer"
          tar -xzf "$RUNNER_TEMP"/package/*.tar.gz -C "$RUNNER_TEMP/scrutineer" --strip-components 1
          echo "$RUNNER_TEMP/scrutineer/bin" >> "$GITHUB_PATH"

      # An election in Redis runs on a private server. Without one, delete this step.
      - name: Get Redis
        run: |
          command -v redis-server ||
            { sudo apt-get update && sudo apt-get install -y redis-server; }

      # Your files pick the steps of each language. The runner has PostgreSQL and Maven.
      # go.mod may name a Go that is too old for Scrutineer. A newer Go keeps its semantics.
      - if: hashFiles('go.mod') != ''
        uses: actions/setup-go@v7
        with:
          go-version: '1.27'

      # A check of Go never uses the network.
      - name: Get the modules for Go
        if: hashFiles('go.mod') != ''
        run: go mod download

      - if: hashFiles('**/*.py') != ''
        uses: actions/setup-python@v6
        with:
          python-version: '3.13'

      # Every check of Python needs greenlet. If you list your dependencies elsewhere, as in
      # Poetry's own table, install them here.
      - name: Get the packages for Python
        if: hashFiles('**/*.py') != ''
        run: |
          list=$RUNNER_TEMP/requirements.txt
          touch "$list"
          if [ -f requirements.txt ]; then
            list=requirements.txt
          elif [ -f pyproject.toml ]; then
            python3 -c 'import sys, tomllib
          project = tomllib.load(sys.stdin.buffer).get("project", {})
          print(*project.get("dependencies", []), sep="\n")' < pyproject.toml > "$list"
          fi
          python3 -m pip install -r "$list" greenlet

      # Older code needs JDK 25 too. The check lets Maven get the jars.
      - if: hashFiles('pom.xml') != ''
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'

      # Annotations and the job's summary come by themselves: GITHUB_ACTIONS is set.
      - name: Check
        run: >-
          scrutineer suite gate.toml --strict --deadline 10m
          --junit junit.xml --sarif scrutineer.sarif --html report

      # A private repository without Code Security refuses this upload. The gate must still decide.
      - if: always() && hashFiles('scrutineer.sarif') != ''
        continue-on-error: true
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: scrutineer.sarif
          category: scrutineer

      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: scrutineer
          path: |
            junit.xml
            report
