name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  # For a tag, this is `.ci/run --all`, in which a skipped test fails.
  check:
    uses: ./.github/workflows/ci.yml

  binary:
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, arch: amd64}
          - {runner: ubuntu-24.04-arm, arch: arm64}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 150
    # The C library of the image: the binary runs with that one and later ones.
    container: rust:1.100-bookworm
    env:
      BOXOFFICE_COMMIT: ${{ github.sha }}
    steps:
      - uses: actions/checkout@v5
      - name: The tag is the version
        run: grep -qx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: rustup component add llvm-tools
      - run: scripts/release --pgo
      - run: apt-get update && apt-get install -y --no-install-recommends jq
      - run: scripts/try-archive target/dist/boxoffice-*.tar.gz
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.arch }}
          path: target/dist/boxoffice-*.tar.gz

  upgrade:
    needs: binary
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          name: amd64
          path: ${{ runner.temp }}/new
      - run: rustup default 1.100
      - name: Roll from the previous release to this one during a sale
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # The highest version below this one. With a tilde, a release candidate sorts before its final version.
          previous=$({ echo "$GITHUB_REF_NAME"; gh release list --exclude-drafts --limit 1000 --json tagName --jq '.[].tagName'; } |
            tr - '~' | sort -uV | tr '~' - | awk -v this="$GITHUB_REF_NAME" '$0 == this { print last } { last = $0 }')
          if [ -z "$previous" ]; then
            echo "::notice::This is the first release, so there is nothing to upgrade from."
            exit 0
          fi
          gh release download "$previous" --pattern '*-linux-amd64.tar.gz' --dir "$RUNNER_TEMP/old"
          for dir in "$RUNNER_TEMP"/{old,new}; do tar -xzf "$dir"/*.tar.gz -C "$dir" boxoffice; done
          export UPGRADE_FROM=$RUNNER_TEMP/old/boxoffice BOXOFFICE_BIN=$RUNNER_TEMP/new/boxoffice
          scripts/campaigns an_earlier_binary_is_replaced | tee "$RUNNER_TEMP/result"
          grep -q ' 1 passed' "$RUNNER_TEMP/result"

  publish:
    needs: [check, binary, upgrade]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          path: dist
          merge-multiple: true
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Build and push the image, with the released binaries
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            mkdir "$arch" && tar -xzf dist/*-"$arch".tar.gz -C "$arch" boxoffice
            docker buildx build --platform "linux/$arch" --build-context "binary=$arch" --tag "$image-$arch" --push .
          done
          docker run --rm "$image-amd64" --version
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
      - name: Publish the binaries
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          (cd dist && sha256sum boxoffice-* >SHA256SUMS)
          prerelease=$([[ $GITHUB_REF_NAME == *-* ]] && echo true || echo false)
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --prerelease="$prerelease" --notes "See CHANGELOG.md."
