name: Install Rust
description: Installs the oldest supported Rust version, which is `rust-version` in Cargo.toml, and caches dependencies.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        version=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
        rustup toolchain install "$version" --profile minimal --component clippy,rustfmt --no-self-update
        rustup default "$version"
    - uses: Swatinem/rust-cache@v2
      with:
        # tests/release has its own target folder.
        workspaces: |
          . -> target
          . -> target/dist
        cache-on-failure: true
