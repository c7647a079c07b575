export {
  type ErrorQuestion,
  type FoundItem,
  type GuideQuestion,
  type RouterMessage,
  routerMessages,
  COMMAND_CHARS_MAX,
  TEXT_CHARS_MAX,
} from './messages.ts'
export {
  type NodeReply,
  type RoutedQuestion,
  fuse,
  type LookedUp,
  type LookUp,
  MEMORY_FILE,
  type ModuleCall,
  type ModuleQuestion,
  type NodeView,
  type NodeResult,
  Router,
} from './router.ts'
