varpulis_library(cluster DEPS hosting tenancy transfer net APART backup/legacy_backup.cpp)
