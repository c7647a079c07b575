import { findAbove, type Tool } from '../parse/tool.ts'

const OPENSSL_TERM = /certificate|(?:private|public) key|PKCS|X509|\bCRL\b|random state|or uri|^bad |^Mac /i

/** HTTP clients, ssh, OpenSSL and web servers. */
export const network: readonly Tool[] = [
  {
    names: 'curl',
    standalone: 'curl',
    errors: [/(?:^|\s|\d)curl: \((?<code>\d{1,3})\) (?<message>.*)$/],
    wording: [[/^(option )(--?[\w-]{1,80})(: is unknown)/, "$1'$2'$3"]],
  },
  {
    names: 'wget',
    standalone: 'wget',
    errors: [
      [/^(?<what>Connecting|Resolving) .{1,200}\.\.\. failed: (?<why>.{3,100}?)\.?$/, '$<what> failed: $<why>'],
      [/awaiting response\.\.\. (?<message>[45]\d\d .{2,60})/, 'HTTP $<message>'],
      // With `-nv`, only the URL stands above. The time and the label may have been removed as a log's prefix.
      [
        /^(?:[\d-]{10} [\d:]{8} )?(?:ERROR )?(?<message>[45]\d\d: [A-Z][A-Za-z ]{2,60})\.$/,
        (draft, lines, at) =>
          findAbove(lines, at, /^https?:\S{1,2000}:$/, 1) && {
            ...draft,
            message: `HTTP ${draft.message.replace(':', '')}`,
          },
      ],
      [/^wget: server returned error: HTTP\/[\d.]{1,3} (?<message>[45]\d\d .{2,60})/, 'HTTP $<message>'],
      /^wget: (?<message>(?!missing URL$|command not found).{3,300})/,
    ],
  },
  {
    names: 'ssh scp sftp rsync ssh-keygen ssh-add sshd',
    family: 'ssh',
    isCompiler: true,
    errors: [
      [
        /^@ +(?:WARNING: )?(?<type>[A-Z][A-Z ]{5,60}?)! +@$/,
        (draft) => ({ ...draft, message: (draft.type ?? '').toLowerCase() }),
      ],
      /^(?:\S{1,200}: )?(?<message>Permission denied(?: \([\w,-]{1,120}\)|, please try again))\.?$/,
      /^(?:\S{1,200}: line \d{1,6}: |\S{1,120}: )?(?<message>(?:Host key verification failed|Received disconnect from .{1,80}Too many authentication failures|[ks]\w{2,3}_exchange_identification: |Unable to negotiate with .{1,120}: no matching |no matching (?:host key|cipher|key exchange|mac)|Load key "|Bad configuration option: |Bad owner or permissions on |Connection timed out during banner|Could not open a connection to your authentication agent|Error connecting to agent|signing failed|client_loop: |packet_write_wait|Write failed: |Bad SSH2 |Unprotected private).{0,200}?)\.?$/,
    ],
  },
  {
    names: 'openssl',
    standalone: 'openssl',
    isCompiler: true,
    // OpenSSL's error stack starts with the cause, except for two uninformative errors from probing its stores.
    errors: [
      /^[0-9A-F]{8,20}:error:(?!1608010C|16000069)(?<code>[0-9A-F]{8}):(?<message>[^:]*:[^:]*:[^:]*):/,
      /^(?:(?:error )?(?<code>\d{1,3}) at \d{1,2} depth lookup: ?|verify error:num=(?:\d{1,3}):)(?<message>.{3,120})/,
    ],
    weak: [
      [
        /^(?!ERROR: Error )(?:\w{1,12}: )?(?<message>(?:[Uu]nable to (?:load|get|write) |Could not (?:read|open file or uri for loading) |bad decrypt|bad magic number|Mac verify error|Error (?:setting|reading|opening|signing) ).{0,200}?)(?: from (?!.*: )\S.*)?$/,
        // Any program may begin a message like this.
        (draft) => (OPENSSL_TERM.test(draft.message) ? draft : { ...draft, tool: '' }),
      ],
    ],
  },
  {
    names: 'nginx apache httpd',
    errors: [
      /^(?<message>(?:unknown directive "|invalid parameter "|invalid number of arguments in "|unexpected end of file, expecting "|unexpected "[;{}]"|host not found in upstream "|cannot load certificate|bind\(\) to |open\(\) "\/|"\w{1,60}" directive is |duplicate (?:location|"|upstream)).{0,400}?)(?: in (?<file>[~/]\S{1,300}):(?<line>\d{1,7}))?$/,
    ],
  },
]
