/** Complaints that programs print when they succeed too. One is the error of a text only if there is no other. */
const ROUTINE = [
  // Shells, terminals and system packages
  'sudo: unable to resolve host',
  'Cannot set LC_\\w+ to default locale',
  'cannot set terminal process group',
  'ttyname failed',
  'no version information available',
  'from LD_PRELOAD cannot be preloaded',
  'invoke-rc\\.d: ',
  'unable to re-open stdin',
  'Ignoring unknown extended header keyword',
  'Permanently added ',
  "'credential-[\\w-]+' is not a git command",
  'X11 forwarding request failed',
  'Shell cwd was reset',
  // Graphics and sound on a server
  'libva error: ',
  'Fontconfig error: ',
  'Gtk-Message: ',
  'ALSA lib ',
  'Failed to connect to the bus',
  // Databases, containers and clusters
  'Using a password on the command line',
  'could not change directory to ',
  'Unable to find image \\S+ locally',
  "couldn't get resource list for ",
  // Runtimes and libraries
  'Test code or tested code (?:removed|did not remove)',
  'ExperimentalWarning: ',
  'SLF4J: Failed to load class',
  'Log4j2? could not find a logging',
  'Unable to register cu\\w+ factory',
  'Could not find TensorRT',
  'Failed to hardlink files',
  'Deprecated Gradle features were used',
  'Defaulting to user installation',
  'Manifest\\.lock: No such file',
  'Sentry is attempting to send',
  'Could not connect to debugging client',
  'because its extensions are not built',
]
const PATTERN = new RegExp(ROUTINE.join('|'))

/** Weight of such a line: below that of any warning. */
export const ROUTINE_WEIGHT = 16

export const isRoutine = (line: string): boolean => PATTERN.test(line)
