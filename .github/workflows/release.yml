name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/ci.yml

  binary:
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, arch: amd64}
          - {runner: ubuntu-24.04-arm, arch: arm64}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    # The C library of the image: the binary runs with that one and later ones.
    container: rust:1.95-bookworm
    env:
      BOXOFFICE_COMMIT: ${{ github.sha }}
    steps:
      - uses: actions/checkout@v5
      - name: The tag is the version
        run: grep -qx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - run: rustup component add llvm-tools
      - run: scripts/release
      - run: tar -czf "boxoffice-$GITHUB_REF_NAME-linux-${{ matrix.arch }}.tar.gz" LICENSE docs ops -C target/dist boxoffice
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.arch }}
          path: boxoffice-*.tar.gz

  publish:
    needs: [check, binary]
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
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --notes "See CHANGELOG.md."
