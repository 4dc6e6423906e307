"""Tools that every layer uses: source locations, failures and patches."""
