package scenario

// StreamedLists is the key of the setting that lets controllers from source trees use client-go's
// streamed lists.
const StreamedLists = "client-go.streamedLists"
