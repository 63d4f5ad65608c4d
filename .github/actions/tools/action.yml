name: Install the build tools
description: Installs Rust, Python, Java and Node. GitHub's runners already have Maven and Chrome.
runs:
  using: composite
  steps:
    - uses: ./.github/actions/rust
    - uses: actions/setup-python@v6
      with:
        python-version: "3.11"
        cache: pip
        cache-dependency-path: "**/requirements*.txt"
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "17"
        cache: maven
    - uses: actions/setup-node@v5
      with:
        node-version: "22"
        cache: npm
