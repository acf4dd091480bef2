def hide(source):
    """Returns a word that is a secret if the release can register one."""
    try:
        from ansible.module_utils.secrets import register_secret
    except ImportError:
        return "of-" + source
    return register_secret("of-" + source)
