# A gate for a Go project on GitHub Actions.
#
# 1. Copy this file to .github/workflows/.
# 2. Commit gate.toml beside your go.mod: scrutineer sweep --go DIR --write-suite gate.toml
# 3. Set the repository's variable SCRUTINEER_REPOSITORY to OWNER/NAME, or to a URL for git.
#
# The first run builds Scrutineer. Later runs take it from the cache, until that repository changes.
name: leader election

on: [push, pull_request]

permissions:
  contents: read
  actions: read           # these two for the upload to code scanning
  security-events: write

jobs:
  scrutineer:
    runs-on: ubuntu-24.04
    timeout-minutes: 45  # for the first build, and then the gate's own deadline
    steps:
      - uses: actions/checkout@v4

      - name: Fetch Scrutineer
        id: source
        env:
          REPOSITORY: ${{ vars.SCRUTINEER_REPOSITORY }}
        run: |
          case $REPOSITORY in
            '') echo "::error::set the variable SCRUTINEER_REPOSITORY"; exit 1 ;;
            *:* | /*) ;;
            *) REPOSITORY=$GITHUB_SERVER_URL/$REPOSITORY ;;
          esac
          git clone --quiet --depth 1 "$REPOSITORY" "$RUNNER_TEMP/source"
          commit=$(git -C "$RUNNER_TEMP/source" rev-parse HEAD)
          echo "key=scrutineer-ubuntu-24.04-$(uname -m)-$commit" >> "$GITHUB_OUTPUT"

      - id: package
        uses: actions/cache/restore@v4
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
        uses: actions/cache/save@v4
        with:
          path: ${{ runner.temp }}/package
          key: ${{ steps.source.outputs.key }}

      - name: Install
        run: |
          mkdir "$RUNNER_TEMP/scrutineer"
          tar -xzf "$RUNNER_TEMP"/package/*.tar.gz -C "$RUNNER_TEMP/scrutineer" --strip-components 1
          echo "$RUNNER_TEMP/scrutineer/bin" >> "$GITHUB_PATH"

      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod

      # Scrutineer itself never uses the network.
      - run: go mod download

      # Annotations and the job's summary come by themselves: GITHUB_ACTIONS is set.
      - name: Check
        run: >-
          scrutineer suite gate.toml --strict --deadline 10m
          --junit junit.xml --sarif scrutineer.sarif --html report

      - if: always() && hashFiles('scrutineer.sarif') != ''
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
