machine: |
  find /etc/apt /etc/yum.repos.d -name '*.gpg' -printf '%p %m %s\n' -o -name '*.repo' -printf '%p %m\n' -exec cat {} \;
  rpm -qa gpg-pubkey
defaults:
  check: false
  mirrors: [file:///a, file:///b]
  wanted: absent
files:
  files/toys.asc: |
    -----BEGIN PGP PUBLIC KEY BLOCK-----

    mQENBGspWfQBCADBRSjbyikbufCa3L72B2JOvSX/Q/BzOJTYa/kMmxQ6FRgSkAba
    lrVp0yyK/+3vSXeWgrng+cBkrJK6B2FLGNqZxyVSFeAp5Jquy/XKWM+zL/JrYdVT
    T4+VrFVwdKMrOnODmsMC3FdZUZ4k5ymquElM3sS8adnoSStcIL9Pk6AkQWVRM/Ex
    yB9o6hHpsrmgOSCvV3JOXiZoOxtkiC7NMJYTJEiPZNYmuvzTqzUl5vmCj9QnBVAB
    TlKRNLX91aMJ1P8Ip388+/zXnaAOmXoQKg8ZJCotFgzxiEt3X0Rzyw5qry5oy1sD
    TrPcLSwzF7akDfWiUoZgOBUxfmIrgBBBBo1/ABEBAAG0F3RveXMgPHRveXNAZXhh
    bXBsZS5vcmc+iQFOBBMBCgA4FiEEAuewBOiPrc6NiGOZgHpkvcqt5XkFAmspWfQC
    GwMFCwkIBwIGFQoJCAsCBBYCAwECHgECF4AACgkQgHpkvcqt5XkZswgAijG7SUnz
    B99mHoolpJSEMF2Jwv1D2jGw2tdDxEJsReuLVTEF3LRN0U6ROnKboozy41JJTbiz
    TDyVmSoUDZad/MoQTzOGh59ksOMIe9IfSW4SfUxGrft0HLoTZs2RgYJgYZ6X5bAD
    3YPI6+yynWa8HAOUqFhUf8oGprgkv0aAtf8RmieHaMU39ZQvrULOpW2jpq+Roo1W
    k7aojss6u0MPtEB/NegCQEdZ7j6kY11EcC9ab1omunlP7igTsOkraN20JWNIjSJ3
    WawqRE5romJjJQbvmeayI5zsrUhhMZiRqEUssdYtGYVA3d6dqpfhkwJc9AQlio1c
    AtNokm/9P09rUQ==
    =ZS6V
    -----END PGP PUBLIC KEY BLOCK-----
states:
  none: mkdir /etc/yum.repos.d /etc/apt/trusted.gpg.d; printf '\230\001\004' >/opt/key
  set: |
    mkdir /etc/yum.repos.d /etc/apt/trusted.gpg.d; printf '\230\001\004' >/etc/apt/trusted.gpg.d/short.gpg
    printf '# old\n[toys]\nname=Toys\n[other]\nname=Other\n' >/etc/yum.repos.d/toys.repo
cases:
  key:
    tasks:
      - copy: {src: toys.asc, dest: /opt/toys.asc}
      - apt_key: {url: "file:///opt/toys.asc", keyring: /etc/apt/keyrings/toys.gpg}
      - rpm_key: {key: /opt/toys.asc, fingerprint: 02e7b004e88fadce8d886399807a64bdcaade579}
      - rpm_key: {key: "file:///opt/toys.asc"}
  known: # where the key is there, its source is gone
    tasks: [apt_key: {id: 2C50BAAC82F15F8C, file: /opt/key}]
  removed:
    tasks:
      - apt_key: {id: 2C50BAAC82F15F8C, url: "file:///opt/none", state: "{{ wanted }}"}
      - rpm_key: {key: DEADB33F, state: absent}
      - yum_repository: {name: toys, state: absent}
  section:
    tasks:
      - yum_repository:
          {name: toys, description: Toys, baseurl: "{{ mirrors }}", gpgcheck: "{{ check }}", enabled: 1, exclude: "a,b", priority: 5}
      - yum_repository: {name: more, file: toys, description: More, mirrorlist: "file:///list", gpgkey: ["file:///a", "file:///b"]}
  directory:
    tasks: [yum_repository: {name: toys, description: Toys, baseurl: "file:///a", reposdir: /opt}]
    stays: reposdir
