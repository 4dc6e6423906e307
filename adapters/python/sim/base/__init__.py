"""Tools that every layer uses: source locations, failures, patches and pinned names."""
