export { settingFields } from './fields.ts'
export {
  COMMAND_LINE,
  DEV_VARIABLE,
  FILE_SETTING,
  HIDDEN_PATH,
  leafKeys,
  loadConfig,
  type LoadedConfig,
  misspelt,
  NO_TOKEN,
  PROJECT_NODE_SOURCE,
  readSources,
  type Settings,
  type ShownSetting,
  shownSettings,
  type Source,
  SYSTEM_SETTINGS,
  unreadFiles,
  userSettingsFile,
} from './load.ts'
export { Config, listenAddress } from './schema.ts'
export { checkSettings, SettingsFile } from './settings-file.ts'
