name: First minutes

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  install-and-use:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install as the README says
        shell: bash
        run: |
          git switch --create installed
          url=$(node --print 'url.pathToFileURL(".").href')
          npm install -g --ignore-scripts=false --allow-git=root "git+$url#installed"
      - name: Connect, capture, answer, and ask why
        run: node test/first-minutes/installed.ts
