export { settingFields } from './fields.ts'
export {
  COMMAND_LINE,
  DEV_VARIABLE,
  FILE_SETTING,
  findUnreadFiles,
  HIDDEN_PATH,
  leafKeys,
  loadConfig,
  type LoadedConfig,
  misspelt,
  NO_TOKEN,
  PROJECT_NODE_SOURCE,
  readSources,
  type Settings,
  type SettingsSource,
  type ShownSetting,
  shownSettings,
  SYSTEM_SETTINGS,
  userSettingsFile,
} from './load.ts'
export { Config, listenAddress } from './schema.ts'
export { checkSettings, SettingsFile } from './settings-file.ts'
