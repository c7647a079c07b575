export {
  COMMAND_LINE,
  leafKeys,
  loadConfig,
  type LoadedConfig,
  misspelt,
  readSources,
  type Settings,
  type ShownSetting,
  shownSettings,
  type Source,
  userSettingsFile,
} from './load.ts'
export { Config, type ListenAddress, listenAddress } from './schema.ts'
export { checkSettings, SettingsFile } from './settings-file.ts'
