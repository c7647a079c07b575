import type { ToolRules } from '../parse/tool.ts'

/** HTTP clients, ssh, OpenSSL and web servers. */
export const network: readonly ToolRules[] = [
  {
    names: 'curl',
    standalone: 'curl',
    errors: [
      {
        pattern: /(?:^|\s|\d)curl: \((?<code>\d{1,3})\) (?<message>.*)$/,
        example: 'curl: (22) The requested URL returned error: 503',
      },
    ],
    wording: [[/^(option )(--?[\w-]{1,80})(: is unknown)/, "$1'$2'$3"]],
  },
  {
    names: 'wget',
    standalone: 'wget',
    errors: [
      {
        pattern: /^(?<what>Connecting|Resolving) .{1,200}\.\.\. failed: (?<why>.{3,100}?)\.?$/,
        message: '$<what> failed: $<why>',
        example: 'Connecting to 127.0.0.1:9... failed: Connection refused.',
      },
      {
        pattern: /awaiting response\.\.\. (?<message>[45]\d\d .{2,60})/,
        message: 'HTTP $<message>',
        example: 'HTTP request sent, awaiting response... 404 Not Found',
      },
      // With `-nv`, only the URL stands above. The time and the label may have been removed as a log's prefix.
      {
        pattern: /^(?:[\d-]{10} [\d:]{8} )?(?:ERROR )?(?<status>[45]\d\d): (?<message>[A-Z][A-Za-z ]{2,60})\.$/,
        message: 'HTTP $<status> $<message>',
        only: [{ above: 1, pattern: /^https?:\S{1,2000}:$/ }],
        example: 'https://a.example/tea.tgz:\n404: Not Found.',
      },
      {
        pattern: /^wget: server returned error: HTTP\/[\d.]{1,3} (?<message>[45]\d\d .{2,60})/,
        message: 'HTTP $<message>',
        example: 'wget: server returned error: HTTP/1.1 404 Not Found',
      },
      {
        pattern: /^wget: (?<message>(?!missing URL$|command not found).{3,300})/,
        example: 'wget: unable to resolve host address ‘no-such-host.invalid’',
      },
    ],
  },
  {
    names: 'ssh scp sftp rsync ssh-keygen ssh-add sshd',
    family: 'ssh',
    isCompiler: true,
    errors: [
      {
        pattern: /^@ +(?:WARNING: )?(?<type>[A-Z][A-Z ]{5,60}?)! +@$/,
        message: '$<type>',
        example: '@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @',
      },
      {
        pattern: /^(?:\S{1,200}: )?(?<message>Permission denied(?: \([\w,-]{1,120}\)|, please try again))\.?$/,
        example: 'git@git.example: Permission denied (publickey).',
      },
      {
        pattern:
          /^(?:\S{1,200}: line \d{1,6}: |\S{1,120}: )?(?<message>(?:Host key verification failed|Received disconnect from .{1,80}Too many authentication failures|[ks]\w{2,3}_exchange_identification: |Unable to negotiate with .{1,120}: no matching |no matching (?:host key|cipher|key exchange|mac)|Load key "|Bad configuration option: |Bad owner or permissions on |Connection timed out during banner|Could not open a connection to your authentication agent|Error connecting to agent|signing failed|client_loop: |packet_write_wait|Write failed: |Bad SSH2 |Unprotected private).{0,200}?)\.?$/,
        example: 'Load key "idopen": bad permissions',
      },
    ],
  },
  {
    names: 'openssl',
    standalone: 'openssl',
    isCompiler: true,
    // OpenSSL's error stack starts with the cause, except for two uninformative errors from probing its stores.
    errors: [
      {
        pattern: /^[0-9A-F]{8,20}:error:(?!1608010C|16000069)(?<code>[0-9A-F]{8}):(?<message>[^:]*:[^:]*:[^:]*):/,
        example:
          '40773EBB157F0000:error:11800074:PKCS12 routines:PKCS12_pbe_crypt_ex:pkcs12 cipherfinal error:../crypto/pkcs12/p12_decr.c:88:maybe wrong password',
      },
      {
        pattern:
          /^(?:(?:error )?(?<code>\d{1,3}) at \d{1,2} depth lookup: ?|verify error:num=(?:\d{1,3}):)(?<message>.{3,120})/,
        example: 'error 18 at 0 depth lookup: self-signed certificate',
      },
    ],
    weak: [
      {
        pattern:
          /^(?!ERROR: Error )(?:\w{1,12}: )?(?<message>(?:[Uu]nable to (?:load|get|write) |Could not (?:read|open file or uri for loading) |bad decrypt|bad magic number|Mac verify error|Error (?:setting|reading|opening|signing) ).{0,200}?)(?: from (?!.*: )\S.*)?$/,
        only: [{ pattern: /certificate|(?:private|public) key|PKCS|X509|\bCRL\b|random state|or uri|^bad |^Mac /i }],
        example: 'Could not read private key from enc.pem',
      },
      // Any program may begin a message like this.
      {
        pattern:
          /^(?!ERROR: Error )(?:\w{1,12}: )?(?<message>(?:[Uu]nable to (?:load|get|write) |Could not (?:read|open file or uri for loading) |bad decrypt|bad magic number|Mac verify error|Error (?:setting|reading|opening|signing) ).{0,200}?)(?: from (?!.*: )\S.*)?$/,
        tool: '',
        example: 'Error opening input file data.csv',
      },
    ],
  },
  {
    names: 'nginx apache httpd',
    errors: [
      {
        pattern:
          /^(?<message>(?:unknown directive "|invalid parameter "|invalid number of arguments in "|unexpected end of file, expecting "|unexpected "[;{}]"|host not found in upstream "|cannot load certificate|bind\(\) to |open\(\) "\/|"\w{1,60}" directive is |duplicate (?:location|"|upstream)).{0,400}?)(?: in (?<file>[~/]\S{1,300}):(?<line>\d{1,7}))?$/,
        example: 'unknown directive "serve" in /srv/shop/an/n.conf:2',
      },
    ],
  },
]
